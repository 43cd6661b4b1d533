select
    cast(date as date) as day,
    precipitation as rain_mm,
    temp_max
from {{ ref('raw_weather') }}
