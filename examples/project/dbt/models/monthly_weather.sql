select
    cast(date_trunc('month', day) as date) as month,
    count(*) as days,
    sum(rain_mm) as rain_mm,
    max(temp_max) as temp_max
from {{ ref('daily_weather') }}
group by 1
