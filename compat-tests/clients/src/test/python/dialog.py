"""The script's side of ClientScript.ask."""
import sys


def serve(*handlers):
    """Each line of the input names a handler and its arguments. Prints the result, or OK if there is none."""
    by_name = {handler.__name__: handler for handler in handlers}
    for line in sys.stdin:
        name, *arguments = line.split()
        result = by_name[name](*arguments)
        print("=", "OK" if result is None else result, flush=True)
