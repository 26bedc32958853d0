x-release: &release
  image: registry.example.org/orders:1
services:
  db:
    image: postgres:17
    restart: always
    volumes: ["pgdata:/var/lib/postgresql/data"]
    healthcheck: { test: pg_isready }
  migrate:
    <<: *release
    command: [migrate]
    depends_on: { db: { condition: service_healthy } }
  app:
    <<: *release
    restart: always
    ports: ["8000:8000"]
    healthcheck: { test: "wget -qO- 127.0.0.1:8000/health" }
    depends_on: { migrate: { condition: service_completed_successfully } }
volumes: { pgdata: {} }
