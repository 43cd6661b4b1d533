name: answered
tasks:
  review: {wait-for: {approval: "Publish?", inputs: {channel: {default: beta}}}}
