from urllib.request import Request, urlopen

def pay(url, invoice_id, payment):
    # The key names the job, so every client sends the same one.
    headers = {"Idempotency-Key": f"invoice-{invoice_id}"}
    with urlopen(Request(url, payment, headers), timeout=30) as answer:
        return answer.read()
