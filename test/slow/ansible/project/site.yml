- hosts: web
  become: yes
  vars:
    stage: production
  roles:
    - shop
    - { role: site, site: blog, http_port: 81 }
    - { role: site, site: wiki, http_port: 82 }
  tasks:
    - name: Greet
      copy:
        dest: /etc/motd
        content: "{{ inventory_hostname }} in {{ stage }}, with {{ groups['web'] | join(' ') }}\n"
