lock = client.lock("job", timeout={timeout}, sleep={sleep})
