BEGIN { FS = "," }
{ high[NR] = $3 }
END {
  printf "\033[1mTraining on %d days\033[0m \033[2m(learning rate %s)\033[0m\n", NR, rate
  print "epoch,loss" >"loss.csv"
  for (epoch = 1; epoch <= epochs; epoch++) {
    loss = 0
    for (day = 2; day <= NR; day++) {
      miss = weight * high[day - 1] + bias - high[day]
      weight -= rate * miss * high[day - 1]
      bias -= rate * miss
      loss += miss * miss
      if (day % 220 == 0 || day == NR) progress(day / NR, loss / (day - 1))
    }
    print ""
    print epoch "," loss / (NR - 1) >"loss.csv"
  }
  printf "\033[33mwarning:\033[0m the model has one feature, and ignores the season\n" >"/dev/stderr"
  printf "{\"weight\": %.4f, \"bias\": %.4f}\n", weight, bias >"model.json"
  printf "weight=%.4f\nbias=%.4f\n", weight, bias >>ENVIRON["SIGNALBOX_VALUES"]
  print "\033[1;32m✓\033[0m Saved \033[4mmodel.json\033[0m"
}

function progress(done, loss,    bar, i) {
  for (i = 1; i <= 30; i++) bar = bar (i <= done * 30 ? "█" : "░")
  printf "\rEpoch %d/%d \033[36m%s\033[0m %3d%%  loss \033[35m%.3f\033[0m", epoch, epochs, bar, done * 100, loss
  fflush()
  system("sleep 0.1")
}
