{{/*
The settings of `config` and `retention`, as YAML. Numbers that were written as text or with a unit are plain numbers
here, so that other templates can compute with them. values.schema.json has checked the names and all other values.
*/}}
{{- define "signaldb.settings" -}}
{{- $numbers := .Files.Get "files/settings.yaml" | fromYaml }}
{{- $settings := dict }}
{{- range $name, $section := .Values.config }}
{{- if kindIs "map" $section }}
{{- $own := dict }}
{{- range $setting, $value := $section }}
{{- $key := printf "%s.%s" $name $setting }}
{{- if and (kindIs "string" $value) (hasKey $numbers $key) }}
{{- $_ := set $own $setting (include "signaldb.number" (dict "key" $key "text" $value "facts" (get $numbers $key)) | float64) }}
{{- else if not (kindIs "invalid" $value) }}
{{- $_ := set $own $setting $value }}
{{- end }}
{{- end }}
{{- with $own }}{{ $_ := set $settings $name . }}{{ end }}
{{- else if not (kindIs "invalid" $section) }}
{{- $_ := set $settings $name $section }}
{{- end }}
{{- end }}
{{- with .Values.retention }}
{{- $rules := ternary . (printf "*=%s" .) (contains "=" .) }}
{{- $_ := set $settings "writer" (merge (dict "retention" $rules) (dig "writer" dict $settings)) }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{/* { key, text, facts }: reads the text of a setting as SignalDB does. `facts` is its line of files/settings.yaml. */}}
{{- define "signaldb.number" -}}
{{- $text := regexReplaceAll "([0-9])_" (trim .text) "${1}" }}
{{- $unit := .facts.unit | default "" }}
{{- $number := "" }}
{{- if regexMatch `^[-+]?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?$` $text }}{{ $number = $text }}
{{- else if eq $unit "bytes" }}{{ $number = include "signaldb.bytes" $text }}
{{- else if $unit }}
{{- $number = include "signaldb.milliseconds" $text }}
{{- if and $number (eq $unit "seconds") }}{{ $number = divf $number 1000 | toString }}{{ end }}
{{- end }}
{{- $refusal := printf "config.%s is %q: expected" .key .text }}
{{- if not $number }}
{{- $forms := dict "" "a number" "bytes" "a size such as 512MiB or 2GB, or a number of bytes" }}
{{- fail (printf "%s %s" $refusal (get $forms $unit | default (printf "a time such as 200ms, 5s, 1h30m or 7d, or a number of %s" $unit))) }}
{{- end }}
{{- $value := float64 $number }}
{{- if and .facts.isInteger (ne $value (floor $value)) }}{{ fail (printf "%s a whole number%s" $refusal (empty $unit | ternary "" (printf " of %s" $unit))) }}{{ end }}
{{- if and (hasKey .facts "minimum") (lt $value (float64 .facts.minimum)) }}{{ fail (printf "%s at least %s" $refusal (toJson .facts.minimum)) }}{{ end }}
{{- if and (hasKey .facts "exclusiveMinimum") (le $value (float64 .facts.exclusiveMinimum)) }}{{ fail (printf "%s more than %s" $refusal (toJson .facts.exclusiveMinimum)) }}{{ end }}
{{- if and (hasKey .facts "maximum") (gt $value (float64 .facts.maximum)) }}{{ fail (printf "%s at most %s" $refusal (toJson .facts.maximum)) }}{{ end }}
{{- $number }}
{{- end }}

{{/* The bytes of a size such as 512MiB, 2GB or Kubernetes' 20Gi. Empty if the text is no size, or is ambiguous, as 512m is. */}}
{{- define "signaldb.bytes" -}}
{{- if regexMatch `^[0-9]*\.?[0-9]+\s*((?i:b|bytes?|[kmgtpe](ib|i|b))|[kKMGTPE])?$` . }}
{{- $bytes := regexFind `^[0-9.]+` . | float64 }}
{{- $unit := regexFind `[a-z]*$` (lower .) }}
{{- range until (get (dict "k" 1 "m" 2 "g" 3 "t" 4 "p" 5 "e" 6) (trunc 1 $unit) | default 0) }}
{{- $bytes = mulf $bytes (contains "i" $unit | ternary 1024 1000) }}
{{- end }}
{{- printf "%.0f" $bytes }}
{{- end }}
{{- end }}

{{/* The milliseconds of a time such as 5s or 1h30m. Empty if the text is no time. */}}
{{- define "signaldb.milliseconds" -}}
{{- $units := dict
  "(?i:ms|msecs?|millis|milliseconds?)" 1
  "(?i:s|secs?|seconds?)" 1000
  "(m|(?i:mins?|minutes?))" 60000
  "(?i:h|hrs?|hours?)" 3600000
  "(?i:d|days?)" 86400000
  "(?i:w|weeks?)" 604800000
  "(?i:y|years?)" 31536000000 }}
{{- if regexMatch (printf `^([0-9]*\.?[0-9]+\s*(%s)\s*)+$` (keys $units | join "|")) . }}
{{- $sum := 0.0 }}
{{- range $part := regexFindAll `[0-9.]+\s*[A-Za-z]+` . -1 }}
{{- range $names, $ms := $units }}
{{- if regexMatch (printf `^[0-9.]+\s*%s$` $names) $part }}{{ $sum = addf $sum (mulf (regexFind `^[0-9.]+` $part) $ms) }}{{ end }}
{{- end }}
{{- end }}
{{- printf "%.4f" $sum }}
{{- end }}
{{- end }}

{{/* Settings that the services would refuse at their start, or with which the pods couldn't work. */}}
{{- define "signaldb.validateSettings" -}}
{{- $settings := include "signaldb.settings" . | fromYaml }}
{{- $numbers := .Files.Get "files/settings.yaml" | fromYaml }}
{{- if and .Values.retention ((.Values.config).writer).retention }}
{{- fail "retention and config.writer.retention are the same setting: remove one of them" }}
{{- end }}
{{- if and .Values.limits ((.Values.config).acceptor).limitsFile }}
{{- fail "limits and config.acceptor.limitsFile exclude each other: remove one of them" }}
{{- end }}
{{- with dig "writer" "retention" "" $settings | trim }}
{{- $amount := `([1-9][0-9]*(\.[0-9]{1,3})?|0\.[0-9]{0,2}[1-9]0*)` }}
{{- $age := printf `%s(ms|[smhdwy])` $amount }}
{{- $size := printf `%s([MGT]i?)?B` $amount }}
{{- $rule := printf `(?s)^\s*(\*|[^/=\s]+/[^=]+?)\s*=\s*(forever|%[1]s(\s*\+\s*%[2]s)?|%[2]s(\s*\+\s*%[1]s)?)(\s+(?i:where)\b.+)?\s*$` $age $size }}
{{- /* The writer checks conditions. Their strings and lists may have commas. */}}
{{- range splitList "," (regexReplaceAll `\([^()]*\)` (regexReplaceAll `'[^']*'|"[^"]*"` . "…") "(…)") }}
{{- if not (regexMatch $rule .) }}
{{- fail (printf "invalid retention rule %q: expected TENANT/TABLE=LIMITS, with * for all tenants or tables; limits are an age such as 12h or 30d, a size such as 500GB, both as 30d+500GB, or forever" (trim .)) }}
{{- end }}
{{- end }}
{{- end }}
{{- $acceptor := dig "acceptor" dict $settings }}
{{- if eq (dig "durability" "" $acceptor) "replicated" }}
{{- $problem := "config.acceptor.durability is replicated, which needs a copy on another acceptor, so all writes would be refused" }}
{{- $isScaled := .Values.acceptor.autoscaling.enabled }}
{{- if eq .Values.mode "single" }}
{{- fail (printf "%s: remove the setting, or use mode distributed" $problem) }}
{{- else if lt (ternary .Values.acceptor.autoscaling.minReplicas .Values.acceptor.replicas $isScaled | int) 2 }}
{{- fail (printf "%s: remove the setting, or set acceptor.%s to 2 or more" $problem (ternary "autoscaling.minReplicas" "replicas" $isScaled)) }}
{{- else if eq (dig "copies" 1 $acceptor | int) 0 }}
{{- fail (printf "%s: remove the setting, or set config.acceptor.copies to 1 or more" $problem) }}
{{- end }}
{{- end }}
{{- /* If one of the two isn't set, the acceptor compares the other with the largest value that the memory budget gives. */}}
{{- $request := dig "requestBytesMax" 67108864 $acceptor | int64 }}
{{- $inflight := dig "inflightBytesMax" 134217728 $acceptor | int64 }}
{{- if lt $inflight (mul 2 $request) }}
{{- fail (printf "config.acceptor.inflightBytesMax is %d, less than twice acceptor.requestBytesMax: set it to %d or more" $inflight (mul 2 $request)) }}
{{- end }}
{{- range $key := list "ops.port" "acceptor.otlpGrpcPort" "acceptor.otlpHttpPort" "router.httpPort" "router.flightPort" "flowctl.grpcPort" "flowctl.httpPort" }}
{{- $port := (get $numbers $key).default | int }}
{{- $path := splitList "." $key }}
{{- if ne (dig (first $path) (last $path) $port $settings | int) $port }}
{{- fail (printf "config.%s can't be changed, because the chart's Services and probes use port %d: remove it" $key $port) }}
{{- end }}
{{- end }}
{{- end }}
