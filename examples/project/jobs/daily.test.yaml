# These tests simulate the tasks, so they need no server and no database: signalbox test jobs
tests:
  the report follows the check:
    run: daily
    given:
      extract: {days: 365}
      check: {days: 365, wettest_mm: 284.5}
    expect:
      state: succeeded
      order: [extract, models, check, report]

  a broken model prevents the report:
    run: daily
    given: {models: fail}
    expect:
      state: failed
      tasks: {report: skipped}
