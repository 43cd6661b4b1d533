# no directory
assets: {add.py: "def add(a: int, b: int):\n    print('adding')\n    return {'sum': a + b}\n"}
tasks:
  add: {python: "add:add", params: {a: 1, b: 2}, requirements: none}
