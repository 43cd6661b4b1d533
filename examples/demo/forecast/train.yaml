# The log has colors and a progress bar.
version: 2
namespace: forecast
name: train
description: Fits tomorrow's high temperature to today's by gradient descent.
owner: Forecasting
tags: [ml, weekly]
schedule: {cron: "0 5 * * SUN", catchup: none}
params:
  epochs: {type: integer, default: 8, help: Passes over the training data}
  learning_rate: {type: number, default: 0.0001, help: The step size of gradient descent}
assets: [seattle-weather.csv, train.awk]
tasks:
  split:
    artifacts: [train.csv, test.csv]
    script: |
      grep '^201[234]-' seattle-weather.csv >train.csv
      grep '^2015-' seattle-weather.csv >test.csv
      wc -l train.csv test.csv
  fit:
    needs: split
    artifacts: [model.json, loss.csv]
    command: [awk, -f, train.awk, -v, "epochs=${params.epochs}", -v, "rate=${params.learning_rate}", train.csv]
  evaluate:
    needs: fit
    env: {WEIGHT: "${tasks.fit.weight}", BIAS: "${tasks.fit.bias}"}
    script: |
      awk -F, 'NR > 1 { sum += (ENVIRON["WEIGHT"] * yesterday + ENVIRON["BIAS"] - $3) ^ 2 } { yesterday = $3 }
        END { printf "rmse=%.2f\n", sqrt(sum / (NR - 1)) }' test.csv | tee -a "$SIGNALBOX_VALUES"
