select count(*) as n from {{ ref('sales') }}
