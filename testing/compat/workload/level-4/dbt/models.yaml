assets: {paths: [dbt_project.yml, models/, requirements.txt]}
datasource: memory
dbt: {command: build}
