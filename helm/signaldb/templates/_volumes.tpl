{{/* The size of a component's volume if neither the values nor the cluster say another one. */}}
{{- define "signaldb.defaultVolumeSize" -}}
{{- get (dict "acceptor" "35Gi" "writer" "20Gi" "querier" "40Gi" "flowctl" "5Gi" "runner" "5Gi" "single" "50Gi") . }}
{{- end }}

{{/*
{ root, component }: Kubernetes doesn't let Helm change the volumes of a StatefulSet. So if the values name no size, volumes keep the one that
they have, also after a change of the default. `helm template` can't see them.
*/}}
{{- define "signaldb.volumeSize" -}}
{{- $size := (index .root.Values .component).persistence.size }}
{{- if not $size }}
{{- $size = include "signaldb.defaultVolumeSize" .component }}
{{- $now := lookup "apps/v1" "StatefulSet" .root.Release.Namespace (include "signaldb.name" .) }}
{{- range dig "spec" "volumeClaimTemplates" list $now }}{{ $size = .spec.resources.requests.storage }}{{ end }}
{{- end }}
{{- $size }}
{{- end }}

{{/*
{ root, component }: where a component has its data.
  claim      in a volume that outlives the pod
  node       on the node's disk
  ephemeral  in a volume that is claimed for each pod and deleted with it. Claims can't be added to a StatefulSet that exists,
             and writers and queriers need none of their files after a restart.
Without `persistence.enabled`, a size or a class asks for a volume.
*/}}
{{- define "signaldb.volumeKind" -}}
{{- $values := (index .root.Values .component).persistence }}
{{- $isEnabled := kindIs "bool" $values.enabled | ternary $values.enabled (or $values.size $values.storageClass) }}
{{- if not $isEnabled }}node
{{- else if has .component (list "writer" "querier" "runner") }}
{{- $now := lookup "apps/v1" "StatefulSet" .root.Release.Namespace (include "signaldb.name" .) }}
{{- if and $now (not $now.spec.volumeClaimTemplates) }}ephemeral{{ else }}claim{{ end }}
{{- else }}claim
{{- end }}
{{- end }}

{{/*
{ root, component }: a container's resources. A writer or a querier with files on its node requests a tenth of their limit.
The whole limit wouldn't fit on the default disks of many nodes.
*/}}
{{- define "signaldb.resources" -}}
{{- $resources := deepCopy ((index .root.Values .component).resources | default dict) }}
{{- if and (has .component (list "writer" "querier")) (eq (include "signaldb.volumeKind" .) "node") (not (contains "ephemeral-storage" (toJson $resources))) }}
{{- $mebibytes := div (include "signaldb.bytes" (include "signaldb.volumeSize" .) | int64) 10485760 }}
{{- $request := eq (mod $mebibytes 1024) 0 | ternary (printf "%dGi" (div $mebibytes 1024)) (printf "%dMi" $mebibytes) }}
{{- $resources = merge $resources (dict "requests" (dict "ephemeral-storage" $request)) }}
{{- end }}
{{- toYaml $resources }}
{{- end }}

{{/* { persistence, size }: the specification of a volume claim. */}}
{{- define "signaldb.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .persistence.storageClass }}
storageClassName: {{ . }}
{{- end }}
resources: { requests: { storage: {{ .size }} } }
{{- end }}

{{/*
{ root, component, settings }: lower limits for the files of a component, as YAML by section, if the defaults don't fit on its volume.
Fails if the limits of `settings` don't fit. A tenth of the volume stays free for other files. If the volume also has the
tables, these get half of the rest.
*/}}
{{- define "signaldb.fileLimits" -}}
{{- $keys := get (dict
  "acceptor" (list "acceptor.logBytesMax" "acceptor.copiesBytesMax")
  "writer" (list "writer.hotBytesMax")
  "querier" (list "querier.cacheBytesMax" "querier.sqlSpillBytesMax")
  "single" (list "acceptor.logBytesMax" "writer.hotBytesMax" "querier.cacheBytesMax" "querier.sqlSpillBytesMax")) .component | default list }}
{{- if eq (dig "acceptor" "copies" 1 .settings | int) 0 }}{{ $keys = without $keys "acceptor.copiesBytesMax" }}{{ end }}
{{- $limits := dict }}
{{- if $keys }}
{{- $numbers := .root.Files.Get "files/settings.yaml" | fromYaml }}
{{- $size := include "signaldb.volumeSize" . | toString }}
{{- $volume := include "signaldb.bytes" $size | float64 }}
{{- $given := list }}
{{- $givenBytes := 0.0 }}
{{- $defaults := dict }}
{{- $defaultBytes := 0.0 }}
{{- range $key := $keys }}
{{- $path := splitList "." $key }}
{{- with dig (first $path) (last $path) 0 $.settings }}
{{- $given = append $given (printf "config.%s" $key) }}
{{- $givenBytes = addf $givenBytes . }}
{{- else }}
{{- $_ := set $defaults $key (get $numbers $key).default }}
{{- $defaultBytes = addf $defaultBytes (get $defaults $key) }}
{{- end }}
{{- end }}
{{- $room := subf (mulf $volume 0.9) $givenBytes }}
{{- if and $given (ternary (gt $givenBytes $volume) (le $room 0.0) (empty $defaults)) }}
{{- fail (printf "%s: %.1f GiB don't fit on the %s's volume of %s beside its other files: lower the setting, or raise %s.persistence.size" (join " and " $given) (divf $givenBytes 1073741824) .component $size .component) }}
{{- end }}
{{- if and (eq .component "single") (not (include "signaldb.trialStore" .root)) (not (regexMatch "^(s3|abfss)://" (.root.Values.store.url | default (dig "store" "url" "" .settings)))) }}
{{- $room = divf $room 2 }}
{{- end }}
{{- if lt $room $defaultBytes }}
{{- range $key, $default := $defaults }}
{{- $path := splitList "." $key }}
{{- $_ := merge $limits (dict (first $path) (dict (last $path) (divf (mulf $default $room) $defaultBytes | ceil | int64))) }}
{{- end }}
{{- end }}
{{- /* A write-ahead log has at least two files. */}}
{{- if has "acceptor.logBytesMax" $keys }}
{{- $own := dig "acceptor" dict .settings }}
{{- $log := $own.logBytesMax | default (dig "acceptor" "logBytesMax" (get $numbers "acceptor.logBytesMax").default $limits) | int64 }}
{{- $segment := $own.logSegmentBytesMax | default (get $numbers "acceptor.logSegmentBytesMax").default | int64 }}
{{- if lt $log (mul 2 $segment) }}
{{- if $own.logSegmentBytesMax }}
{{- fail (printf "config.acceptor.logSegmentBytesMax is %d, more than half of the write-ahead log's limit of %d bytes: lower it" $segment $log) }}
{{- end }}
{{- $_ := merge $limits (dict "acceptor" (dict "logSegmentBytesMax" (div $log 4))) }}
{{- end }}
{{- end }}
{{- end }}
{{- toYaml $limits }}
{{- end }}
