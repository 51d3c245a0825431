"""Hides hiredis from every Python that a test starts, so that redis-py uses its own parser on every machine.

With hiredis, redis-py 4 refuses some of its own calls, such as BF.SCANDUMP, before it asks any server.
"""
raise ImportError("the tests hide hiredis")
