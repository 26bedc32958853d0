base_packages: [cronie]
