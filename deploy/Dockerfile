# All images, by target: docker build -f deploy/Dockerfile --target router -t signaldb/router .
# The targets are acceptor, writer, querier, router, runner, flowctl, and signaldb, which has all of them in one process.
# `npm run images` builds them all.
FROM node:26-bookworm-slim AS sources
WORKDIR /src
COPY package.json pnpm-lock.yaml pnpm-workspace.yaml .npmrc tsconfig.json tsconfig.base.json ./
COPY proto proto
COPY packages packages
COPY services services
COPY scripts/build.ts scripts/direct-imports.ts scripts/lean-imports.ts scripts/
# What the installations depend on. Other changes of the sources leave their layers as they are.
RUN mkdir /manifests && cp --parents --preserve=timestamps .npmrc pnpm-*.yaml $(find . -name package.json) /manifests

FROM node:26-bookworm-slim AS build
WORKDIR /build/src
COPY --from=sources /manifests ./
# The npm packages that the services import, and the compiler outside of them. The version of Node.js that package.json
# pins replaces that of the base image, whose tag may stand for an older one.
RUN npx --yes "$(node -p 'require("./package.json").packageManager')" \
      install --prod --frozen-lockfile --ignore-scripts --config.node-linker=hoisted --filter '@signaldb/signaldb...' \
 && npm install --prefix /build --no-save "esbuild@$(node -p 'require("./package.json").devDependencies.esbuild')" \
 && cp --remove-destination node_modules/node-linux-$(node -p process.arch)/bin/node /usr/local/bin/node \
 && mkdir /packages && cp -r node_modules /packages/ && rm -rf /packages/node_modules/@signaldb /packages/node_modules/.??* \
      /packages/node_modules/node-linux-* \
 && find /packages -name '*.map' -delete -o -name '*.ts' -delete -o -name '*.mts' -delete -o -name '*.cts' -delete
# Node.js and the libraries that it and the packages load. The images have no shell and no package manager.
# Symbols for debuggers take 30 MB.
RUN apt-get update && apt-get install --yes --no-install-recommends binutils \
 && strip --strip-unneeded /usr/local/bin/node $(find /packages -name '*.node' -o -name '*.so')
RUN mkdir -p /system/data /system/tmp /system/usr/local/bin /system/etc \
 && chown 1000:1000 /system/data && chmod 1777 /system/tmp \
 && cp /usr/local/bin/node /system/usr/local/bin/ \
 && cp /etc/passwd /etc/group /etc/nsswitch.conf /system/etc/ \
 && { echo /usr/local/bin/node; find /packages -name '*.node' -o -name '*.so*'; } | xargs ldd 2>/dev/null \
      | awk '$1 ~ /^\/lib/ { print $1 } $3 ~ /^\/(usr\/)?lib/ { print $3 }' | sort -u \
      | xargs cp --parents --dereference --target-directory=/system
# The console's libraries are compiled into its files, so they are installed after /packages was copied.
RUN CI=true npx --yes "$(node -p 'require("./package.json").packageManager')" \
      install --frozen-lockfile --ignore-scripts --config.node-linker=hoisted --filter '@signaldb/signaldb...'
COPY --from=sources /src ./
RUN for service in signaldb acceptor writer querier router runner flowctl; do \
      node scripts/build.ts $service /compiled/$service || exit 1; \
    done

FROM scratch AS runtime
COPY --from=build /system /
COPY --from=build /packages/node_modules /app/node_modules
# A container is reached through the ports that are published, or by its network alone, so it listens on all addresses of IPv4 and IPv6.
ENV PATH=/usr/local/bin NODE_ENV=production SIGNALDB_LISTEN_HOST=::
USER 1000:1000
VOLUME /data
# Relative paths of settings begin here: ./data is /data.
WORKDIR /
# The flags are explained in scripts/server-flags.ts.
ENTRYPOINT ["node", "--initial-old-space-size=144", "--external-memory-accounted-in-global-limit", "--heap-growing-percent=30", "--max-semi-space-size=8", "--no-parallel-scavenge", "--no-flush-bytecode", "--always-sparkplug", "--memory-reducer-gc-count=1", "--v8-pool-size=2", "--no-turbo-fast-api-calls", "/app/main.js"]
LABEL org.opencontainers.image.licenses="Apache-2.0"

FROM runtime AS acceptor
COPY --from=build /compiled/acceptor /app
LABEL org.opencontainers.image.title="SignalDB acceptor"

FROM runtime AS writer
COPY --from=build /compiled/writer /app
LABEL org.opencontainers.image.title="SignalDB writer"

FROM runtime AS querier
COPY --from=build /compiled/querier /app
LABEL org.opencontainers.image.title="SignalDB querier"

FROM runtime AS router
COPY --from=build /compiled/router /app
LABEL org.opencontainers.image.title="SignalDB router"

FROM runtime AS runner
COPY --from=build /compiled/runner /app
LABEL org.opencontainers.image.title="SignalDB runner"

FROM runtime AS flowctl
COPY --from=build /compiled/flowctl /app
LABEL org.opencontainers.image.title="SignalDB control plane"

FROM runtime AS signaldb
COPY --from=build /compiled/signaldb /app
LABEL org.opencontainers.image.title="SignalDB"
