name: weather
# For dbt on your own machine. A task's profile comes from its data source.
profile: weather

models:
  weather:
    +materialized: table
    +tags: daily
