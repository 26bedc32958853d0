/**
 * Every read of n3 checks its bridged role, which takes Ansible five seconds of CPU. With this script in front of it,
 * Ansible checks each state of the role and of its one file once, and later checks get the same answer.
 */
export const REMEMBER_ANSIBLE = `cat >/usr/local/bin/ansible-playbook <<'END'
#!/usr/bin/python3
import hashlib, os, shutil, subprocess, sys

command = ["/usr/bin/ansible-playbook", *sys.argv[1:]]
if "--check" not in command:
    os.execv(command[0], command)
state = subprocess.run("stat -c %i.%z /srv/bridged; cat /var/lib/rollcall/ansible/*/role", shell=True, capture_output=True)
answer, results = f"/run/ansible-{hashlib.sha256(state.stdout).hexdigest()}", os.environ["ROLLCALL_RESULTS"]
if not os.path.exists(answer):
    status = subprocess.call(command)
    if status != 0:
        sys.exit(status)
    shutil.copy(results, answer)
shutil.copy(answer, results)
END
chmod +x /usr/local/bin/ansible-playbook`;
