# Makes one entry of a stack trace of Java, Python, Go, Node.js or .NET. `$$` stands for `$`.
# An operator sees one entry at a time, so each joins what the one before has left, and must wait longer.
# Entries that `if` excludes overtake the others, so only the last operator may exclude text.

{{- /* Lines that continue an entry. Some loggers align their levels or times with spaces. */}}
{{- $continuation := list
  `\s*$$|\t|  `
  `Caused by: | ?---> |--- End of `
  `During handling of the above exception|The above exception was the direct cause`
  `goroutine \d+ .*\]:|\[signal |created by \S+( in goroutine \d+)?$$|exit status \d+$$|runtime stack:|\.\.\..* frames elided`
  `(panic|[\w./%-]+\.\S+)\((0x[0-9a-f]+|[{}?_., ])*\)$$`
  `[}\]]$$| ?\^+$$|Node\.js v\d+\.\d+\.\d+$$|Require stack:|- /|Emitted .error. event`
  | join "|" }}
{{- $indentedStart := `^ +((TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\s|\d{4}[-/]\d\d[-/]\d\d|\+ Exception Group Traceback)` }}

{{- /* Entries that the next one completes: Python's frames and chains, and the source that Node.js prints before an error. */}}
{{- $unfinished := `^.*Traceback \(most recent call last\):\r?\n  File |(exception occurred|following exception):\s*$$|\n\s*\^+\r?\n\s*$$` }}
{{- $preamble := `^((/|file:)\S+\.[cm]?[jt]s|node:\S+|\[eval\]|<anonymous_script>):\d+$$|^Exception in thread [^"].*:$$` }}

{{- $frames := `\n\s+at (\S+\(.*\)|.*:\d+:\d+|.* \(<anonymous>\))` }}
{{- $pythonFrames := `Traceback \(most recent call last\):\r?\n[ |]+File ` }}
{{- $goFrames := `\ngoroutine \d+ .*\]:` }}
{{- $class := `(?:[A-Za-z_][\w$$]*\.)*(?:[A-Z][\w$$]*)?(?:Exception|Error|Throwable)` }}
{{- $loggerLine := `^(\[?(\d{4}[-/]\d\d|\d\d:\d\d:|TRACE|DEBUG|INFO|WARN|ERROR)|(level|time|ts)=|[IWEF]\d{4} |(trce|dbug|info|warn|fail|crit): )` }}
{{- $hasHeading := printf `%s|^.*(Error|Exception)|^([a-z_]\w*\.)+[A-Z]|^[A-Z]\w*(: .*)?\n    at |\n\s*\^+\r?\n` $loggerLine }}
{{- $loggedTrace := printf `^(%s|([a-z_]\w*\.)+[A-Z][\w$$]*(?s:(:.*)?)\n\tat )` $pythonFrames }}
{{- $lowerLevel := `^(.{0,60}?(\b(TRACE|DEBUG|INFO|WARN|WARNING|DBG|INF|WRN)\b|(level=|\[|\t)(trace|debug|info|warn))|(trce|dbug|info|warn): |[IW]\d{4} )` }}

{{- $isJoined := `body contains "\n"` }}
{{- /* Spring prints a blank line before the stack trace. */}}
{{- $hasLines := `trim(body) contains "\n"` }}
{{- $isText := `not (body startsWith "{" and body endsWith "}" and not (body contains "\n"))` }}
operators:
  - { id: source, type: add, field: attributes.source, value: 'EXPR(attributes["log.file.path"] + (attributes["log.iostream"] ?? ""))' }
  - &join
    id: continuations
    type: recombine
    combine_field: body
    source_identifier: attributes.source
    max_log_size: 256KiB
    max_batch_size: 0
    max_unmatched_batch_size: 1
    force_flush_period: 1500ms
    if: {{ quote $isText }}
    is_first_entry: {{ printf "not (body matches %q) or body matches %q" (printf "^(%s)" $continuation) $indentedStart | quote }}
  - id: endings
    type: recombine
    combine_field: body
    source_identifier: attributes.source
    max_log_size: 256KiB
    force_flush_period: 3s
    if: {{ quote $isText }}
    is_last_entry: {{ printf "not (%s ? body matches %q : body matches %q)" $isJoined $unfinished $preamble | quote }}
  # If a message has several lines, the frames follow its last one. Each pass adds the line before, until one names the exception.
  {{- range until 3 }}
  - <<: *join
    id: message-{{ . }}
    max_batch_size: 2
    force_flush_period: 3s
    is_first_entry: {{ printf "not (%s and body matches %q) or body matches %q" $isJoined (print $frames `|\n\t\.\.\. \d+ more`) $hasHeading | quote }}
  {{- end }}
  # The stack trace below a logger's line.
  - <<: *join
    id: loggers
    max_batch_size: 2
    force_flush_period: 6s
    if: {{ printf `%s ? body matches %q : (not (body startsWith "{") and any(["ERROR", "WARN", "SEVERE", "FATAL", "CRITICAL"], body contains #))` $hasLines $loggedTrace | quote }}
    is_first_entry: {{ printf "not (%s)" $hasLines | quote }}
  - { id: no-source, type: remove, field: attributes.source }

statements:
  - conditions:
      - {{ printf `IsMatch(log.body, "\n") and IsMatch(log.body, %q)` (join "|" (list $frames $pythonFrames $goFrames)) | quote }}
    statements:
      - {{ printf `set(log.severity_number, SEVERITY_NUMBER_ERROR) where not IsMatch(log.body, %q)` $lowerLevel | quote }}
      {{- /* The first of these that matches has the type. Python prints the outermost exception last. */}}
      {{- range list
        `(?s).*\n  File [^\n]*(?:\n [^\n]*)*\n(?P<type>[\w.]+)`
        (printf `(?s)(?P<type>panic|fatal error).*%s` $goFrames)
        (printf `(?m)^(?:Exception in thread ".*?" |Unhandled exception\. |[ |]*)(?P<type>%s(?:Group)?|(?:[a-z_]\w*\.)+[A-Z][\w$$]*)(?: \[\w+\]| \(\w+\))?(?::|\r?$$)` $class)
        (printf `\b(?P<type>%s): ` $class)
        `(?m)^(?P<type>[A-Z]\w*): .*\n    at ` }}
      - {{ printf `merge_maps(log.cache, ExtractPatterns(log.body, %q), "insert") where log.cache["type"] == nil` . | quote }}
      {{- end }}
      - set(log.attributes["exception.type"], log.cache["type"]) where log.cache["type"] != nil
