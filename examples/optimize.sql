-- Plans the cheapest deliveries of flour from two mills to three bakeries.
-- bin/signalbox run examples/optimize.sql

CREATE OR REPLACE TEMPORARY TABLE mills AS
SELECT * FROM (VALUES ('north', 70), ('river', 50)) AS t (mill, stock);

CREATE OR REPLACE TEMPORARY TABLE bakeries AS
SELECT * FROM (VALUES ('center', 45), ('harbor', 35), ('station', 30)) AS t (bakery, demand);

CREATE OR REPLACE TEMPORARY TABLE routes AS
SELECT * FROM (VALUES
  ('north', 'center', 4), ('north', 'harbor', 9), ('north', 'station', 5),
  ('river', 'center', 3), ('river', 'harbor', 2), ('river', 'station', 7)
) AS t (mill, bakery, cost);

-- Each route has one variable: the number of sacks to send.
SELECT mill, bakery, cost, stock, demand
FROM routes JOIN mills USING (mill) JOIN bakeries USING (bakery)
TO MINIMIZE SUM(cost * sacks)
CONSTRAINT
  SUM(sacks) <= stock GROUP BY mill,
  SUM(sacks) >= demand GROUP BY bakery,
  sacks <= 40
WITH variables = "sacks(mill, bakery)", var_type = "NonNegativeIntegers"
INTO flour_deliveries;

SELECT * FROM flour_deliveries WHERE sacks > 0 ORDER BY mill, bakery;
