tasks:
  child: {job: waiter, separate: true}
