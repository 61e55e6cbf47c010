import os

os.makedirs("/srv/shop/logs", exist_ok=True)
