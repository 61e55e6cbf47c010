---
probe_rate: 10  # all machines share the processors of one computer
