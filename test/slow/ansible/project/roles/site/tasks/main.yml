- name: Publish the site
  copy: { dest: "/etc/shop/{{ site }}.site", content: "listen {{ http_port }}\n" }
  notify: restart shop
