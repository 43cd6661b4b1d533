plain $1
