// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.Optional;

/** What a step does. {@code steps.sh} or {@code release-steps.sh} in {@code deploy/hosts} has a function {@code step_NAME} for each constant. */
enum StepKind {
    /** Names the node of a host, and its endpoint. */
    SEAT,
    /** Names all members, as the lines of {@code peers}. */
    PEERS,
    /** Names the certificate with which the script uses the cluster. */
    CREDENTIAL,
    /** Names lines for the settings of new nodes. */
    SETTINGS,
    /** Names lines for the manifest of new nodes. */
    MANIFEST_KEYS,
    /** Names the certificate of the keeper of a host, and that of its backups if it has any. */
    IDENTITY,
    SAY,
    /** Prints a line of a dry run. */
    PRINT,
    /** Ends with an exit code and a message. */
    FAIL,
    /** Asks about {@link Topic#SERVING}. */
    ASK_SERVING,
    /** Asks about {@link Topic#ORDER}. */
    ASK_ORDER,
    /** Asks about {@link Topic#LOST}. */
    ASK_LOST,
    /** Asks about {@link Topic#SERVICES}. */
    ASK_SERVICES,
    /** Asks about {@link Topic#UNITS}. */
    ASK_UNITS,
    /** Names the service and its user. */
    SERVICE,
    /** Names the manifest of the service, in Base64. */
    MANIFEST,
    /** Names the nodes that {@link #ADMIT_SERVICE} calls. */
    ENDPOINTS,
    /** Asks about {@link Topic#RELEASES}. Its arguments are the new release and its checksum, if there is one. */
    ASK_RELEASES,
    /** Asks about {@link Topic#CHECK}. Its argument is the release. */
    ASK_CHECK,
    /** Asks about {@link Topic#RESULT}. */
    ASK_RESULT,
    /** Asks its first host about {@link Topic#ACCESS}, and all about {@link Topic#KEYSPACES}. */
    ASK_ACCESS,

    /** Says what has been done. */
    DONE(""),
    /** Says that all nodes serve, with the variables for other machines. */
    SHOW_VARIABLES(""),
    /** Its arguments are the hosts that need the files. */
    INSTALL_RELEASE("install this release unless it is there, and test that it runs, on %1$s"),
    /** The same without the data folders of the shared user. */
    INSTALL_PROGRAMS("install this release unless it is there, and test that it runs, on %1$s"),
    /** Opens the ports of nodes that do not run, until the end of {@link #TEST_PORTS}. */
    LISTEN(""),
    TEST_CLIENT_PORTS("test that %1$s reach %2$s"),
    TEST_PORTS("test that all hosts reach the ports of %1$s"),
    TEST_HTTP_PORTS("test that all hosts reach the HTTP port of %1$s"),

    CREATE_AUTHORITY("create a certificate authority, with certificates for the operator, the keepers and %2$s"),
    /** Its first argument is the list of nodes; the others are the authorities that they trust. */
    REPLACE_FOLDER("create the lost folder anew, with another certificate authority"),
    DISCARD_CERTIFICATE("delete the certificate of %2$s from the folder, because its host has left"),
    ISSUE("issue certificates for %2$s"),
    RENEW("replace all certificates in the folder"),
    ADD_AUTHORITY(
            "create another certificate authority unless that is done, and issue all certificates in the folder again"),
    DROP_AUTHORITY("remove the old authority from ca.pem in the folder"),
    FORGET_AUTHORITY("delete ca.pem.old from the folder"),
    INSTALL_CERTIFICATES("install the certificates of the authority, the node and the keeper on %1$s"),
    INSTALL_CLIENT_CERTIFICATES("install the certificates of the authority, the keeper and the backups on %1$s"),
    INSTALL_AUTHORITIES("install ca.pem on %1$s"),
    AWAIT_CERTIFICATES("wait until the nodes have read the new files"),

    RESTORE("restore the backup into the empty data folder on %1$s"),
    MARK("note that this command is unfinished on %1$s"),
    UNMARK("note that the command is finished on %1$s"),
    CONFIGURE("write the settings and the units where they differ on %1$s"),
    START("start the keeper and the node unless they run on %1$s"),
    AWAIT("wait until the nodes serve on %1$s"),
    /** Follows {@link #START}. */
    CHECK("wait until the nodes serve on %1$s; if something was started, test a registration"),
    ADMIT_KEEPERS("give the keepers their role unless they have it"),
    CHANGE_MEMBERS("change the members: %2$s"),
    STOP("stop the node on %1$s"),
    GUARD("forbid the start of an empty cluster on %1$s"),
    ALLOW_BOOTSTRAP("stop the waiting node, and allow the start of an empty cluster, on %1$s"),

    /** Its arguments are the lines of the {@link Inventory}. */
    RECORD("note the hosts of the cluster on %1$s"),
    SEPARATE(
            "give keeper, node, backups and services separate users on %1$s; a node restarts, and services keep running"),
    /** Its argument is the endpoints of the cluster. */
    START_KEEPER("start the keeper unless it runs on %1$s"),
    RESTART_KEEPER("change to this release, and restart the keeper on %1$s"),
    AWAIT_KEEPERS("wait until the registry lists the keepers of %1$s"),
    SHUT_DOWN("drain and stop the services on %1$s"),
    SCHEDULE_BACKUPS("start daily backups unless they run, and wait for the first one, on %1$s"),
    FORGET_BACKUPS("end the warnings about backups on %2$s"),
    RESTART_BACKUPS("restart the backups on %1$s"),
    ADMIT("give access to these certificates unless they have it: %2$s"),
    DISMISS("end the access of %2$s"),
    RETIRE_KEEPER("revoke the shared certificate of the keepers unless a host uses it"),
    /** Its argument is the host that revokes them. */
    REVOKE_TOKENS("revoke the tokens that services could read on %1$s"),

    /** Its arguments are the host to be restarted and its node; its hosts are those to ask. */
    REQUIRE_MAJORITY("go on only when the nodes on %1$s are a majority that serves"),
    RESTART("change to this release and these settings, and restart the node on %1$s"),
    /** Leaves a node alone that has opened its ports since the survey, and reports it as {@link Topic#SPARED}. */
    RESTART_IDLE(
            "change to this release and these settings, and restart the node unless it has opened its ports, on %1$s"),
    RESTART_NODE("restart the node on %1$s"),

    /** The lock lasts until the script ends. */
    LOCK("take the lock %2$s"),
    /** Its arguments are the service and its keyspaces. */
    ADMIT_SERVICE("admit the service to the registry, with its keyspaces: %2$s"),
    /** The same for a service that has had these rights. A failure is only a warning. */
    READMIT_SERVICE("admit the service again, if the registry has lost its rights: %2$s"),
    /** Notes in the directory of certificates that the certificate with the name of the service belongs to it. */
    NOTE_SERVICE(""),
    PREPARE_SERVICE("create the user %2$s unless it exists, and write its variables, on %1$s"),
    INSTALL_SERVICE_CERTIFICATE("install the certificate of %2$s on %1$s"),
    /** Notes in the directory of certificates which hosts have that of the service. */
    NOTE_SERVICE_HOSTS(""),
    NOTE_KEYSPACES(""),
    /** Its arguments are the release and its checksum. */
    COPY_RELEASE("copy the release to %1$s, and verify it"),
    CHECK_MANIFEST("validate the manifest on %1$s"),
    /** Changes one host, and answers {@link Topic#SWITCH}. Its arguments are the new and the former release. */
    ASK_DEPLOY(""),
    /** The same for a rollback. */
    ASK_ROLLBACK(""),
    /** Takes the change of one host back, and answers {@link Topic#RETURN}. Its argument is the former release. */
    ASK_RETURN(""),
    /** Removes the note of the running command, and the releases in its arguments. */
    FINISH_RELEASE("");

    private final Optional<String> description;

    /** An action that changes nothing, and is also part of a dry run. */
    StepKind() {
        this.description = Optional.empty();
    }

    /** An action that a dry run only describes, with its hosts and its arguments, or omits if the text is empty. */
    StepKind(String description) {
        this.description = Optional.of(description);
    }

    Optional<String> description() {
        return description;
    }
}
