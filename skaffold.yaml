# Builds the images, installs the Helm chart into the current cluster, and does both again after each change:
#   skaffold dev -p dev             one pod with everything
#   skaffold dev -p seaweedfs       a pod for each service, with an object store in the cluster
#   skaffold dev -p minio           the same with MinIO, whose image is archived
#   skaffold dev -p distributed     a pod for each service, with yours: set STORE_URL=s3://bucket/prefix and create the Secret `signaldb-store`
apiVersion: skaffold/v4beta11
kind: Config
metadata: { name: signaldb }
build:
  artifacts:
    - { image: signaldb/signaldb, docker: { dockerfile: deploy/Dockerfile, target: signaldb } }
    - { image: signaldb/acceptor, docker: { dockerfile: deploy/Dockerfile, target: acceptor } }
    - { image: signaldb/writer, docker: { dockerfile: deploy/Dockerfile, target: writer } }
    - { image: signaldb/querier, docker: { dockerfile: deploy/Dockerfile, target: querier } }
    - { image: signaldb/router, docker: { dockerfile: deploy/Dockerfile, target: router } }
    - { image: signaldb/runner, docker: { dockerfile: deploy/Dockerfile, target: runner } }
    - { image: signaldb/flowctl, docker: { dockerfile: deploy/Dockerfile, target: flowctl } }
profiles:
  - name: dev
    build:
      artifacts:
        - { image: signaldb/signaldb, docker: { dockerfile: deploy/Dockerfile, target: signaldb } }
    deploy:
      helm:
        releases:
          - name: signaldb
            chartPath: helm/signaldb
            namespace: signaldb
            createNamespace: true
            valuesFiles: [helm/signaldb/values-small.yaml]
            setValueTemplates: { image.overrides.signaldb: "{{.IMAGE_FULLY_QUALIFIED_signaldb_signaldb}}" }
  - name: seaweedfs
    deploy:
      helm:
        releases:
          - name: signaldb
            chartPath: helm/signaldb
            namespace: signaldb
            createNamespace: true
            setValues: { seaweedfs.enabled: true }
            setValueTemplates: &images
              image.overrides.signaldb: "{{.IMAGE_FULLY_QUALIFIED_signaldb_signaldb}}"
              image.overrides.acceptor: "{{.IMAGE_FULLY_QUALIFIED_signaldb_acceptor}}"
              image.overrides.writer: "{{.IMAGE_FULLY_QUALIFIED_signaldb_writer}}"
              image.overrides.querier: "{{.IMAGE_FULLY_QUALIFIED_signaldb_querier}}"
              image.overrides.router: "{{.IMAGE_FULLY_QUALIFIED_signaldb_router}}"
              image.overrides.runner: "{{.IMAGE_FULLY_QUALIFIED_signaldb_runner}}"
              image.overrides.flowctl: "{{.IMAGE_FULLY_QUALIFIED_signaldb_flowctl}}"
  - name: minio
    deploy:
      helm:
        releases:
          - name: signaldb
            chartPath: helm/signaldb
            namespace: signaldb
            createNamespace: true
            setValues: { minio.enabled: true }
            setValueTemplates: *images
  - name: distributed
    deploy:
      helm:
        releases:
          - name: signaldb
            chartPath: helm/signaldb
            namespace: signaldb
            createNamespace: true
            setValues: { store.existingSecret: signaldb-store }
            setValueTemplates:
              <<: *images
              store.url: "{{.STORE_URL}}"
