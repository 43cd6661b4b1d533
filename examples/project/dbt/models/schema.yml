version: 2
models:
  - name: daily_weather
    columns:
      - name: day
        data_tests: [unique]
  - name: monthly_weather
    columns:
      - name: rain_mm
        data_tests: [not_null]
