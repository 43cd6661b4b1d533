# Each entry replaces lines of a release's day-2.txt. "(absent)" removes a line.
- release: 0.4.0
  reason: A task's "if" read the initial state, although the task itself got the stored one. A task that should run once ran every time.
  results:
    condition-on-state run 2 task once: SKIPPED
- release: 0.4.0
  reason: SQLite compares times as text. A watermark with "T" in place of the stored space made the next run miss the rest of that day.
  results:
    sqlite-times run 2 task watermark: SUCCEEDED {last=2024-02-29 09:30:00.120} <[{"timestamp":"2024-02-29T09:30:00.120"}]>
    sqlite-times state watermark: "{last=2024-02-29 09:30:00.120}"
- release: 0.4.0
  reason: A consumer joined corrected orders with uncorrected customers, after their producer had failed halfway.
  results:
    consumer-all run 2 task consumer-all: SUCCEEDED <2024-03-02 dataset true>
    consumer-all run 3: (absent)
    consumer-all run 3 task consumer-all: (absent)
    round 1: 50
- release: 0.4.0
  reason: A retry started from the watermark that its run had stored, and so skipped that run's rows.
  results:
    retry-state run 2 task retry-state: SUCCEEDED {n=1}
    retry-state run 3 task retry-state: SUCCEEDED {n=2}
    retry-state state retry-state: "{n=2}"
- release: 0.4.0
  reason: The manual gives run.time the schedule's time zone, but it kept the offset of a tick that a user had entered.
  results:
    clock-change run 4 task clock-change: SUCCEEDED <2024-03-31T12:00:00+02:00 2024-03-30T12:00:00+02:00>
