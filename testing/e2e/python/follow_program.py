"""Usage: follow_program.py ADDRESS (run PROGRAM | resume JOB_ID). Prints the job id, the client's log, rows and errors."""

import sys

import grpc
import sqlflow


class Client(sqlflow.Client):
    def read_fetch_response(self, job_id):
        print("job", job_id)
        return super().read_fetch_response(job_id)


def main(address, action, argument):
    client = Client(server_url=address)
    try:
        message = client.execute(argument) if action == "run" else client.read_fetch_response(argument)
    except grpc.RpcError as error:
        print("error", error.code().name, error.details())
        return
    for i in range(message.length() if message is not None else 0):
        for row in message.get(i).rows():
            print("row", *row)


main(*sys.argv[1:])
