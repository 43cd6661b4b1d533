retention: 36500d
fake: true
datasources: {scratch: {url: "sqlite::memory:"}}
