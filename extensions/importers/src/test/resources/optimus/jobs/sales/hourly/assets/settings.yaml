key: {{ .secret.api_key }} {{ .JOB_DESTINATION }}
