# Fails if the server is a standby on which the $KIND $NAME is not as declared. Other errors are for the role's commands to report.
set +e
runuser -u postgres -- postgresql-ensure "standby-lacks-$KIND" 2>/dev/null || exit 0
echo "The $KIND $NAME is not as declared on this standby, which gets it from its primary. Apply the same variables there, or check the replication"
exit 1
