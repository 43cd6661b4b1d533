SELECT '{{.DSTART}}', '{{ .DEND | Date }}', '{{ .GLOBAL__REGION }}', '{{ .proj.BUCKET | replace "s3" "gs" }}'
FROM {{ list "a" "b" | join "," }} -- {% not ours %}
