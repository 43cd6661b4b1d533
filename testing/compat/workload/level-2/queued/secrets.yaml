queue: held
tasks:
  load: {job: load, params: {region: "${vars.shops}"}}
  secret:
    needs: load
    workdir: /
    secrets: [password]
    secret-files: {FILE: password}
    script: echo "$PASSWORD" | cksum; cksum <"$FILE"
