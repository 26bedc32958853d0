workers: 1
shop_home: /srv/apps/shop
shop_limits: { upload: 10, cart: 50 }
db_password: open-sesame
