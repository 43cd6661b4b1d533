"""The Signalbox provider for Apache Airflow.

Airflow imports this module whenever it discovers providers, so it imports nothing.
"""
