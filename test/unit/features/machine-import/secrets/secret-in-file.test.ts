// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles have the same syntax for their variables
import { describe, expect, it } from "vitest";
import { findSecretInFile } from "../../../../../src/features/machine-import/secrets/secret-in-file.ts";
import { expectLinearGrowth } from "../../../../support/linear-growth.ts";

const found = (line: string, name = "Dockerfile") => findSecretInFile(`/srv/${name}`, `# First\n${line}\n`);

/** Something in each line says that `§` is a password. */
const ANNOUNCED = [
  "ENV DB_PASSWORD §",
  "ENV A=1 DB_PASSWORD=§ B=2",
  'ARG API_KEY="§"',
  'CMD ["redis-server", "--requirepass", "§"]',
  'CMD ["app","--password","§","--port","80"]',
  'CMD ["sh", "-c", "app --token § && true"]',
  "RUN app --env=DB_PASSWORD=§",
  "RUN app ${DB_PASSWORD:-§}",
  "RUN htpasswd -bc /etc/users admin § && true",
  "RUN htpasswd -nbB admin § > /etc/users",
  "RUN mc alias set local http://minio:9000 admin § --api S3v4",
  "RUN echo 'root:§' | chpasswd",
  "RUN useradd -m -p § bob",
  "RUN git clone https://§@git.example.org/a.git",
  "RUN pip install -i https://bob:§@pypi.example.org/simple a",
  "RUN npm config set //npm.example.org/:_authToken §",
  "RUN composer config --global http-basic.repo.example.org bob §",
  'RUN curl -H "Authorization: Bearer §" https://example.org',
  "RUN mysql -e \"CREATE USER a IDENTIFIED BY '§'\"",
  "RUN psql -c \"ALTER ROLE a WITH PASSWORD '§' LOGIN\"",
  "machine example.org login bob password §",
  "requirepass §",
  "password = §",
  "  password: §",
  "# password = §",
  "; requirepass §",
  "PrivateKey = §",
  "const a = process.env.DB_PASSWORD || '§';",
  '{"user":"bob","password":"§"}',
  '  "clientSecret": "§",',
  "<password>§</password>",
  '<add user="bob" password="§" />',
  "define('DB_PASSWORD', '§');",
  "$config['password'] = '§';",
  "'pass' => '§',",
  "dsn = Server=db;User=bob;Password=§;Pooling=true",
  "url = jdbc:postgresql://db/shop?user=bob&password=§",
  "url = bob:§@tcp(db:3306)/shop",
];

describe.each(["opensesame", "Tr0ub4dor3xK9q", "open!sesame#7"])("the password %s", (password) => {
  it.each(ANNOUNCED)("is found in %s", (line) => expect(found(line.replace("§", password))).toBe("line 2"));
});

describe.each(["Zx8vLq2mNp4wRt", "9f8e7d6c5b4a39281706f5e4d3c2b1a0", "q7_Lw2-Zr9xKp4Tn6Vb1Hs8Jd3Fm5Gc0Ye"])(
  "the generated word %s",
  (word) => {
    it.each(["dns cloudflare §", 'CMD ["unknown", "§"]', "ENV FLAVOUR=§", "url = https://chat.example.org/hooks/§"])(
      "is found without a name in %s",
      (line) => expect(found(line.replace("§", word))).toBe("line 2"),
    );
  },
);

it.each([
  "ARG DB_PASSWORD",
  "ENV DB_PASSWORD=$PASSWORD OTHER_PASSWORD=${PASSWORD} THIRD_PASSWORD= A=b",
  "ENV DB_PASSWORD_FILE /run/secrets/db",
  "RUN apt-get install -y passwd libqt5core5a openssl",
  'RUN echo "9f8e7d6c5b4a39281706f5e4d3c2b1a0  a.tgz" | sha256sum -c',
  "RUN git checkout 9f8e7d6c5b4a39281706f5e4d3c2b1a0",
  "RUN gpg --recv-keys 9F8E7D6C5B4A39281706F5E4D3C2B1A0",
  "RUN echo 'git:x:33:' >> /etc/group",
  "RUN echo 'bob ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/bob",
  "FROM debian@sha256:9f8e7d6c5b4a39281706f5e4d3c2b1a0",
  "RUN pip install salt==3002.1",
  "dns cloudflare {env.CF_API_TOKEN}",
  "# Change the password below",
  "passwd:     files systemd",
  "token_url = https://login.example.org/oauth2/token",
  "url = mysql://bob:$PASSWORD@db/shop",
  "ciphers = HIGH:!PSK:!SRP",
  "proxy_pass http://app:8000;",
  "PasswordAuthentication no",
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ9f8e7d6c5b4a39281706f5e4d3c2b1a0Zx8vLq2mNp bob",
])("the line %s has no secret", (line) => expect(found(line)).toBeNull());

it("in a program, only a literal is a password", () => {
  expect(found("login(user, password=given)\npassword = given", "app.py")).toBeNull();
  expect(found('login(user, password="given")', "app.py")).toBe("line 2");
});

it("a file of logins is recognized by its name", () => {
  expect(found("db:5432:shop:bob:opensesame", ".pgpass")).toBe("by its name");
});

it("a password is found at the end of a long line", () => {
  expect(found(`RUN ${"mysql a:b 'c \"d' ".repeat(10_000)}; app --password opensesame`)).toBe("line 2");
});

describe.each(["cGFzcw==", "key=val9", "-dash99", "пароль", "$ecret99", "%pass99", "pa(ss)99", "(pass99", "<x9K!b"])(
  "the password %s, which starts like something else,",
  (password) => {
    it.each(["password=§", "password = §", '"password": "§",', "define( 'DB_PASSWORD', '§' );", "mysql -p'§' shop"])(
      "is found in %s",
      (line) => expect(found(line.replace("§", () => password))).toBe("line 2"),
    );
  },
);

it.each([
  ["my.cnf", "password= opensesame"],
  ["my.cnf", "# old password: opensesame"],
  ["redis.conf", "requirepass -dash99"],
  ["fstab", "//nas/a /mnt/a cifs username=bob,password=opensesame,uid=1000 0 0"],
  ["crontab", "*/5 * * * * root app --password opensesame"],
  ["crontab", "0 3 * * * root cd /srv;mysqldump -popensesame shop"],
  ["backup.sh", "zcat a.gz|mysql -popensesame shop"],
  ["backup.sh", "TABLES=`mysql -popensesame shop`"],
  ["backup.sh", 'TABLES="$(mysql -popensesame shop)"'],
  ["backup.sh", "$MYSQL -popensesame shop"],
  ["backup.sh", 'curl -H "Auth-Key: opensesame" https://example.org'],
  ["backup.sh", 'curl -H "Cookie: sid=opensesame" https://example.org'],
  ["backup.sh", 'curl -H "Authorization: bearer opensesame" https://example.org'],
  ["backup.service", "ExecStart=mysqldump -popensesame shop"],
  ["web.config", '<add connectionString="Server=db;User Id=bob;Password=opensesame;" />'],
  ["slapd.conf", "rootpw {SSHA}opensesame"],
  ["users.ldif", "userPassword:: b3BlbnNlc2FtZQ=="],
  ["redis.conf", "requirepass key=val9"],
  ["redis.conf", "requirepass opensesame # for all clients"],
  ["redis.conf", "requirepass Token"],
  ["users.acl", "user bob on >opensesame ~* +@all"],
  ["haproxy.cfg", "stats auth admin:admin"],
  ["my.cnf", "password= correct horse battery"],
  ["my.cnf", "password =correct horse battery"],
  ["config.php", 'define("DB_PASSWORD", "correct horse battery"); // from the hoster'],
  ["README.md", "password: opensesame"],
  ["app.ini", "ldappass = opensesame"],
  ["app.ini", "PASSWD = `opensesame`"],
  ["app.ini", "key = abcdefghijklmnop7"],
  ["app.ini", "servers = a,amqp://bob:opensesame@mq"],
  ["app.yml", "url: https://hooks.slack.com/services/T0/B0/abcdefghijklmnopqrstuvWX"],
  ["init.sql", "create user bob identified by 'opensesame';"],
  ["settings.py", 'password: str = "opensesame"'],
  ["settings.py", "SECRET_KEY = b'opensesame'"],
  ["settings.py", "SECRET_KEY = 'open(sesame)'"],
  ["wp-config.php", "define( 'DB_PASSWORD', 'open sesame' );"],
])("a password is found in %s: %s", (name, line) => expect(found(line, name)).toBe("line 2"));

it.each([
  ["app.yaml", "§: >-\n  opensesame"],
  ["app.yaml", "- name: §\n  value: opensesame"],
  ["web.config", '<add key="§" value="opensesame"/>'],
  ["site.xml", "<name>§</name>\n<value>opensesame</value>"],
  ["app.xml", "<§>\n  opensesame\n</§>"],
])("a password is found apart from its name in %s: %j", (name, text) => {
  expect(found(text.replaceAll("§", "db_password"), name)).toBe("line 2");
  expect(found(text.replaceAll("§", "db_host"), name)).toBeNull();
  expect(found(text.replaceAll("§", "db_password").replace("opensesame", "$PASSWORD"), name)).toBeNull();
});

it("PgBouncer's list of users is withheld by its name", () => {
  expect(findSecretInFile("/srv/db/userlist.txt", '"bob" "opensesame"\n')).toBe("by its name");
});

it.each([
  "Description=Vaultwarden password manager",
  "After=systemd-ask-password-wall.service network.target",
  "COPY token.py app.py",
  "RUN docker run -v $PWD:/data image",
  "RUN npm install jsonwebtoken express",
  "RUN apt-get install -y sshpass curl",
  "RUN app --ask-pass --verbose",
  "RUN docker run --name=mongo -p 27017:27017 image",
  "proxy_set_header Authorization $http_authorization;",
  "cache_bypass = cookies",
  'RUN curl -H "Authorization: token $TOKEN" https://example.org',
  '# Proxies are identified by the "Via" header.',
  "password = %(db_password)s",
  "password = <your password>",
  'password = "{{ db_password }}"',
  "password = read_password()",
  "PASSWORD=`cat /etc/db`",
])("the line %s only mentions a secret", (line) => expect(found(line)).toBeNull());

it.each(["'a b' ", "a=", "f(a,b){return a.c=b};"])("one long line of %s takes linear time", (part) => {
  expectLinearGrowth(10_000, (size) => () => found(part.repeat(size)));
});
