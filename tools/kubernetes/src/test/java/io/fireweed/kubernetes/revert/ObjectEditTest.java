package io.fireweed.kubernetes.revert;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.kubernetes.value.JsonText;
import io.fireweed.kubernetes.value.Node;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class ObjectEditTest {
  private static final String KEYS =
      "{'manager':'kubectl','fieldsV1':{'f:spec':{'f:steps':{'k:{\\'name\\':\\'a\\'}':{}}}}}";

  @Test
  void anOrderIsAFieldOfItsOwn() {
    String ab = "{'name':'a'},{'name':'b'}";
    String ba = "{'name':'b'},{'name':'a'}";
    ObjectEdit.Reverted reverted =
        revert(steps(ab), steps(ba), steps(ba + ",{'name':'c'}"), Side.LATER);
    assertThat(reverted.object()).isEqualTo(object(steps(ab + ",{'name':'c'}")));
    assertThat(told(reverted)).containsExactly("spec.steps (order)");
  }

  @Test
  void anItemComesBackBehindItsPredecessor() {
    assertThat(
            revert(
                    steps("{'name':'a'},{'name':'b'},{'name':'c'}"),
                    steps("{'name':'a'},{'name':'c'}"),
                    steps("{'name':'z'},{'name':'a'},{'name':'c'}"),
                    Side.LATER)
                .object())
        .isEqualTo(object(steps("{'name':'z'},{'name':'a'},{'name':'b'},{'name':'c'}")));
  }

  @Test
  void aListWithoutKeysOrWithOneKeyTwiceIsOneField() {
    assertThat(told(revert("'args':[1]", "'args':[1,2]", "'args':[1,2,3]", Side.LATER)))
        .containsExactly("spec.args conflicts");
    String twice = "{'name':'a'},{'name':'a','v':1}";
    assertThat(told(revert(steps(""), steps(twice), steps(twice + ",{'name':'b'}"), Side.LATER)))
        .containsExactly("spec.steps conflicts");
  }

  @Test
  void anAddedItemThatWasExtendedConflictsAsAWhole() {
    String extended = steps("{'name':'a','v':1,'w':2}");
    ObjectEdit.Reverted reverted = revert("", steps("{'name':'a','v':1}"), extended, Side.LATER);
    assertThat(told(reverted)).containsExactly("spec.steps[name=a] conflicts");
    assertThat(reverted.object()).isEqualTo(object(extended));
  }

  @Test
  void aStructureThatWasRemovedLaterDoesNotComeBackInHalves() {
    String before = "'probe':{'path':'/','delay':5}";
    assertThat(told(revert(before, "'probe':{'path':'/'}", "", Side.LATER)))
        .containsExactly("spec.probe conflicts");
    assertThat(revert(before, "'probe':{'path':'/'}", "", Side.EARLIER).object())
        .isEqualTo(object(before));
  }

  @Test
  void aLaterFieldStaysInAStructureThatTheChangeAdded() {
    assertThat(
            revert("", "'guard':{'user':0}", "'guard':{'user':0,'ro':true}", Side.LATER).object())
        .isEqualTo(object("'guard':{'ro':true}"));
  }

  @Test
  void whatControllersWriteIsNoEditOfACreatedObject() {
    Node.Mapping created = Samples.of("{'metadata':{'managedFields':[" + KEYS + "]},'spec':{}}");
    String owners = "{'manager':'%s','fieldsV1':{'f:spec':{'f:volumeName':{}}}}";
    String later =
        "{'metadata':{'generation':2,'finalizers':['a'],'managedFields':[%s]},'spec':{'volumeName':'v','nodeName':'n'},'status':{'a':1}}";
    assertThat(
            ObjectEdit.editsSince(
                created, Samples.of(later.formatted(owners.formatted("kube-controller-manager")))))
        .isEmpty();
    assertThat(
            ObjectEdit.editsSince(
                created, Samples.of(later.formatted(owners.formatted("kubectl-edit")))))
        .map(field -> field.path().told())
        .containsExactly("spec.volumeName");
  }

  /// A server-side apply of `stringData` owns that field, and leaves `data` without an owner.
  @Test
  void aNewDatumIsAnEditAlthoughNobodyOwnsIt() {
    String secret =
        "{'metadata':{'managedFields':[{'manager':'kubectl','fieldsV1':{'f:stringData':{'f:a':{}}}}]}%s}";
    Node.Mapping later = Samples.of(secret.formatted(",'data':{'a':'MQ==','token':'Mg=='}"));
    assertThat(ObjectEdit.editsSince(Samples.of(secret.formatted(",'data':{'a':'MQ=='}")), later))
        .map(field -> field.path().told())
        .containsExactly("data.token");
    assertThat(ObjectEdit.editsSince(Samples.of(secret.formatted("")), later)).hasSize(2);
  }

  @Test
  void restoredFieldsGoToTheirEarlierManagersAndNoOthersMove() {
    String entry = "{'manager':'%s','operation':'%s','fieldsV1':{'f:data':{%s}}}";
    String helm = entry.formatted("helm", "Apply", "'.':{},'f:a':{},'f:b':{},'f:c':{}");
    String edit = entry.formatted("kubectl-edit", "Update", "'f:c':{}");
    String now =
        String.join(
            ",",
            entry.formatted("helm", "Apply", "'.':{},'f:b':{}"),
            edit,
            entry.formatted(FieldOwners.UNDO, "Update", "'f:a':{},'f:default':{}"));
    String wanted = entry.formatted("helm", "Apply", "'.':{},'f:a':{},'f:b':{}") + "," + edit;
    assertThat(owners(now).findHandedBackTo(owners(helm)))
        .isEqualTo(Samples.of("{'all':[" + wanted + "]}").find("all"));
    assertThat(owners(wanted).findHandedBackTo(owners(helm))).isEmpty();
    assertThat(
            owners(entry.formatted(FieldOwners.UNDO, "Update", "'f:z':{}"))
                .findHandedBackTo(owners(helm))
                .map(JsonText::of))
        .contains("[{}]");
  }

  private static FieldOwners owners(String entries) {
    return new FieldOwners(Samples.of("{'metadata':{'managedFields':[" + entries + "]}}"));
  }

  private static ObjectEdit.Reverted revert(String before, String after, String now, Side winner) {
    return new ObjectEdit(List.of(new ObjectEdit.Write(object(before), object(after))))
        .revert(object(now), winner);
  }

  private static List<String> told(ObjectEdit.Reverted reverted) {
    return reverted.fields().stream()
        .map(field -> field.path().told() + (field.isConflict() ? " conflicts" : ""))
        .toList();
  }

  private static String steps(String items) {
    return "'steps':[" + items + "]";
  }

  private static Node.Mapping object(String spec) {
    return Samples.of("{'metadata':{'managedFields':[" + KEYS + "]},'spec':{" + spec + "}}");
  }
}
