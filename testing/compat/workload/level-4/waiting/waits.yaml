# no directory
queue: waiting
tasks:
  review: {wait-for: {approval: "Publish?", inputs: {channel: {choices: [beta, stable]}}}}
  later: {wait-for: {time: "2099-01-01T00:00:00Z"}}
  arrival: {wait-for: {dataset: parcels}}
  publish: {needs: [review, later, arrival], command: [echo, "${tasks.review.channel}", "${tasks.arrival.count}"]}
