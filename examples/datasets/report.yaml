# Starts when shop_revenue has been updated. After 26 hours without an update, that dataset is stale.
version: 2
name: shop-report
on: {all: [shop_revenue]}
freshness: {shop_revenue: 26h}
sql: SELECT shop AS "values.best", revenue FROM shop_revenue ORDER BY revenue DESC LIMIT 1;
